/** The {@code lbnode} command line. */
@NullMarked
package io.quorumlb.node.cli;

import org.jspecify.annotations.NullMarked;
