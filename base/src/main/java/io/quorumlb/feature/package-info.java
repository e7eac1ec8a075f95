/** The named features and the feature level that enables each. Every package may use it. */
@NullMarked
package io.quorumlb.feature;

import org.jspecify.annotations.NullMarked;
