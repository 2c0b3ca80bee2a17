/** Reads the S3 bucket that stores etcd backups, and provides its settings for the masters. */
@NullMarked
package dev.mainstay.cluster.etcd.bucket;

import org.jspecify.annotations.NullMarked;
