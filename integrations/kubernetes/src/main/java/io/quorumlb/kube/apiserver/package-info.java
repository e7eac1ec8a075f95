/** Reads and writes the Kubernetes API. */
@NullMarked
package io.quorumlb.kube.apiserver;

import org.jspecify.annotations.NullMarked;
