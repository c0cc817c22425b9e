/**
 * Decides when and what to compact. {@code Picker} chooses the next step as a pure function of the
 * version, the {@code Pressure} and the garbage that {@code GarbageSurvey} has measured.
 * docs/internals/compaction.md has the rules.
 */
@NullMarked
package dev.logkv.engine.tree.compaction.policy;

import org.jspecify.annotations.NullMarked;
