/** Tables 10 to 12, 40 and 250: hash a packet to a slot and find the slot's owner; the fingerprint and the generation marker. */
@NullMarked
package io.quorumlb.ovs.pipeline.slot;

import org.jspecify.annotations.NullMarked;
