/** The page in the browser: its files, as they are in this package's resources. */
@NullMarked
package io.quorumlb.node.webui;

import org.jspecify.annotations.NullMarked;
