/** What all features agree on: the tables and their owners, cookies and shared registers. */
@NullMarked
package io.quorumlb.ovs.pipeline.layout;

import org.jspecify.annotations.NullMarked;
