/** Writes the source NAT connections of the selected services to a file or the journal. */
@NullMarked
package io.quorumlb.ovs.sourcenat.log;

import org.jspecify.annotations.NullMarked;
