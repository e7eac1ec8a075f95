/** The commands that manage contexts. */
@NullMarked
package io.quorumlb.lbctl.config;

import org.jspecify.annotations.NullMarked;
