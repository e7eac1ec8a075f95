/** The node's HTTP/1.1 server and its metrics, health and readiness pages. */
@NullMarked
package io.quorumlb.node.http;

import org.jspecify.annotations.NullMarked;
