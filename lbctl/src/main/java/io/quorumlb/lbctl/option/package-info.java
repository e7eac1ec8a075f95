/** Options and value parsers shared by several commands. */
@NullMarked
package io.quorumlb.lbctl.option;

import org.jspecify.annotations.NullMarked;
