/** The command line of lbkube, the Kubernetes controller. */
@NullMarked
package io.quorumlb.kube;

import org.jspecify.annotations.NullMarked;
