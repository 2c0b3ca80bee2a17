/** What a feature implements, and what it gets in each stage of an apply. It knows no feature. */
@NullMarked
package dev.mainstay.cluster.pipeline;

import org.jspecify.annotations.NullMarked;
