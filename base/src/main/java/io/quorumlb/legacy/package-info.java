/** The only code that interprets quorumlb's own messages: those of the previous release, which sends no codes. */
@NullMarked
package io.quorumlb.legacy;

import org.jspecify.annotations.NullMarked;
