/**
 * What every layer of the engine builds on: files, encodings, background tasks, measurements, the
 * block cache, the compressors' interfaces and the data model. Only its subpackages have classes.
 */
@NullMarked
package dev.logkv.engine.base;

import org.jspecify.annotations.NullMarked;
