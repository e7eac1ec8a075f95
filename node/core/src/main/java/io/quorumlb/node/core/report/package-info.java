/** Derives a node's own report and the status of the cluster, its nodes, pools and listeners. */
@NullMarked
package io.quorumlb.node.core.report;

import org.jspecify.annotations.NullMarked;
