/** The entry point: command dispatch, help and shell completion. Each command group has its own subpackage. */
@NullMarked
package io.quorumlb.lbctl;

import org.jspecify.annotations.NullMarked;
