/** A state machine of an embedding program: admits its commands, and detects when it diverges between peers. */
@NullMarked
package io.cairn.log.application;

import org.jspecify.annotations.NullMarked;
