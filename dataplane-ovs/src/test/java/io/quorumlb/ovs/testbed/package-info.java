/** Fixtures that run a real Open vSwitch for tests. */
@NullMarked
package io.quorumlb.ovs.testbed;

import org.jspecify.annotations.NullMarked;
