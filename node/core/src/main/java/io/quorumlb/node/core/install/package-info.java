/** Brings the switch to what it should do, proves it by reading it back, and puts right what others change. */
@NullMarked
package io.quorumlb.node.core.install;

import org.jspecify.annotations.NullMarked;
