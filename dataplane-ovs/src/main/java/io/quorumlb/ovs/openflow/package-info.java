/** OpenFlow 1.5 over a Unix socket: messages, codecs, the connection, bundles and dumps. */
@NullMarked
package io.quorumlb.ovs.openflow;

import org.jspecify.annotations.NullMarked;
