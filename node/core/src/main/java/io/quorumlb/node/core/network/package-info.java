/** Decides about addresses: where neighbours are, who answers for gateways, and whether a silent node still forwards. */
@NullMarked
package io.quorumlb.node.core.network;

import org.jspecify.annotations.NullMarked;
