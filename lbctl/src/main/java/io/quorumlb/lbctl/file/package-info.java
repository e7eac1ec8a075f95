/** Files that the user names: input files, PEM files and atomic writes. */
@NullMarked
package io.quorumlb.lbctl.file;

import org.jspecify.annotations.NullMarked;
