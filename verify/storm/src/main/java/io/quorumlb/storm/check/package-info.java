/** The rules that a history must satisfy. */
@NullMarked
package io.quorumlb.storm.check;

import org.jspecify.annotations.NullMarked;
