/** The web UI, served from this package's resources. */
@NullMarked
package io.quorumlb.node.webui;

import org.jspecify.annotations.NullMarked;
