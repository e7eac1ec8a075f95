/** Reads and writes the quorumlb API. */
@NullMarked
package io.quorumlb.kube.balancer;

import org.jspecify.annotations.NullMarked;
