/** The controller's loop, work queue, metrics and health endpoints. */
@NullMarked
package io.quorumlb.kube.runtime;

import org.jspecify.annotations.NullMarked;
