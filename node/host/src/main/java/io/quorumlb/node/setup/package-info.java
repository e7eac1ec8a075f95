/** What a node needs of its machine's network: made and taken back once, by the operator's order, and kept so while the node runs. */
@NullMarked
package io.quorumlb.node.setup;

import org.jspecify.annotations.NullMarked;
