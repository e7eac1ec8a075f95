/**
 * A reimplementation of the Open vSwitch packet hashes, and the corpus that verifies that two switches hash alike.
 * Pure.
 */
@NullMarked
package io.quorumlb.ovs.hash;

import org.jspecify.annotations.NullMarked;
