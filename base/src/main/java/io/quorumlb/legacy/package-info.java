/** The only code that interprets quorumlb's own messages: the rejections of releases before 1.0.0. */
@NullMarked
package io.quorumlb.legacy;

import org.jspecify.annotations.NullMarked;
