/** A shop that never sells more than it has, and bills each order exactly once. */
@NullMarked
package shop;

import org.jspecify.annotations.NullMarked;
