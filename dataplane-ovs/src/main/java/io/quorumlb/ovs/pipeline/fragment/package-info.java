/** Passes IP fragments to the controller for reassembly; table 122 counts its drops. */
@NullMarked
package io.quorumlb.ovs.pipeline.fragment;

import org.jspecify.annotations.NullMarked;
