/** Reads HTTP/1 responses, for the API client, health probes, webhooks and the commands of lbnode. */
@NullMarked
package io.quorumlb.http;

import org.jspecify.annotations.NullMarked;
