/** The controller's decisions: an index of both clusters' objects, and a pure function from it to the next step. */
@NullMarked
package io.quorumlb.kube.reconcile;

import org.jspecify.annotations.NullMarked;
