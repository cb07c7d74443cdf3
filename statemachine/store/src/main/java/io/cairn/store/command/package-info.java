/** State machine commands, their outcomes, and their log encoding. */
@NullMarked
package io.cairn.store.command;

import org.jspecify.annotations.NullMarked;
