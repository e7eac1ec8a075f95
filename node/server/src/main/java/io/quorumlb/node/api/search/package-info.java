/** Handlers that search, sort and page services, members and changes for interactive clients such as the web UI. */
@NullMarked
package io.quorumlb.node.api.search;

import org.jspecify.annotations.NullMarked;
