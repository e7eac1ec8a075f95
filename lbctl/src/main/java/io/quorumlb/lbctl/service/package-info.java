/** The commands that treat a listener, its pool and the members as one service. */
@NullMarked
package io.quorumlb.lbctl.service;

import org.jspecify.annotations.NullMarked;
