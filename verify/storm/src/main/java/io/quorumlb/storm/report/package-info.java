/** The command that checks histories, and its text and HTML output. */
@NullMarked
package io.quorumlb.storm.report;

import org.jspecify.annotations.NullMarked;
