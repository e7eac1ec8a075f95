/** Node-to-node traffic: gossip, forwarded calls and mutual TLS. */
@NullMarked
package io.quorumlb.node.peer;

import org.jspecify.annotations.NullMarked;
