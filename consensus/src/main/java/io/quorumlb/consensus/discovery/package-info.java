/** Plans the changes that make a pool's members follow its DNS name. Pure. */
@NullMarked
package io.quorumlb.consensus.discovery;

import org.jspecify.annotations.NullMarked;
