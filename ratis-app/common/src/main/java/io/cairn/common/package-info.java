/**
 * Small utilities that all modules share. This module depends on no other module of Cairn. The most important class is
 * {@link io.cairn.common.DurableFiles}, through which the other modules sync and rename files.
 */
@NullMarked
package io.cairn.common;

import org.jspecify.annotations.NullMarked;
