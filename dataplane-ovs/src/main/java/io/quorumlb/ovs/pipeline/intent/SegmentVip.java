package io.quorumlb.ovs.pipeline.intent;

/**
 * The committed ownership of a VIP inside a segment's prefix. Every node forwards its packets; only the owner
 * responds to ARP, neighbour discovery and echo requests.
 *
 * @param owner whether this node is the owner and the VIP is active
 * @param revision the ownership revision, below 2^32; 0 while the VIP has no owner
 */
public record SegmentVip(boolean owner, long revision) {}
