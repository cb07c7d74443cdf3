/** Commands for load statistics, live request listings and key history. */
@NullMarked
package io.cairn.cli.traffic;

import org.jspecify.annotations.NullMarked;
