/** Utilities that all modules share. Depends on no other module. */
@NullMarked
package io.cairn.common;

import org.jspecify.annotations.NullMarked;
