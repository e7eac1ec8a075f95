/**
 * The datapath interface and its Open vSwitch implementation: reads flows back, installs a delta and verifies that it
 * is in effect.
 */
@NullMarked
package io.quorumlb.ovs.install;

import org.jspecify.annotations.NullMarked;
