/** Answers questions that no step needs: what is wrong, what would follow from a change, who has proven what. */
@NullMarked
package io.quorumlb.node.core.query;

import org.jspecify.annotations.NullMarked;
