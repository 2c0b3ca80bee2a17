/**
 * Background jobs, which db-scheduler distributes over the instances. It does not know what a job
 * does.
 */
@NullMarked
package dev.mainstay.server.work;

import org.jspecify.annotations.NullMarked;
