/** Output formats: text, JSON and YAML. */
@NullMarked
package io.quorumlb.lbctl.output;

import org.jspecify.annotations.NullMarked;
