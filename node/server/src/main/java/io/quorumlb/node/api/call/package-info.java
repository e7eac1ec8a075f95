/** The mechanics shared by all RPCs: dispatch, worker threads, read consistency and secret masking. */
@NullMarked
package io.quorumlb.node.api.call;

import org.jspecify.annotations.NullMarked;
