/** Tables 14, 16 and 101 to 104: find the listener of a reply from a member port that several listeners share. */
@NullMarked
package io.quorumlb.ovs.pipeline.sharedport;

import org.jspecify.annotations.NullMarked;
