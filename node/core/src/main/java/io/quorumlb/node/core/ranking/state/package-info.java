/** The evidence about the nodes that their ranks need: probes, stability and hold-downs. */
@NullMarked
package io.quorumlb.node.core.ranking.state;

import org.jspecify.annotations.NullMarked;
