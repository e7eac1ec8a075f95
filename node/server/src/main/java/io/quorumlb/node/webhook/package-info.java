/** Signs webhook messages and sends them over HTTP. */
@NullMarked
package io.quorumlb.node.webhook;

import org.jspecify.annotations.NullMarked;
