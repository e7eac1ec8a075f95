/** Tests against the container lab, with real switches and packets. Each test restores the lab's state. */
@NullMarked
package io.quorumlb.verify.cluster;

import org.jspecify.annotations.NullMarked;
