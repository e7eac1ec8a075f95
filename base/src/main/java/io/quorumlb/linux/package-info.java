/** Calls the C library through the foreign function API, reports its errors, and polls sockets. */
@NullMarked
package io.quorumlb.linux;

import org.jspecify.annotations.NullMarked;
