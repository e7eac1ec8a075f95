/** The controller's settings and its view of Kubernetes objects, as plain values. */
@NullMarked
package io.quorumlb.kube.model;

import org.jspecify.annotations.NullMarked;
