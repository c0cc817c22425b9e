package example

import dev.logkv.Codec
import dev.logkv.KeyCodec
import dev.logkv.LogKV
import java.lang.invoke.MethodHandles

@JvmRecord data class User(val name: String, val city: String?)

// The inferred return type has a JSpecify annotation, so the compiler needs that class.
fun lookup(db: LogKV, key: String) = db.get(key.toByteArray())

fun main() {
    LogKV.inMemory().use { db ->
        db.put("door".toByteArray(), "open".toByteArray())
        val users = db.bucket("users", KeyCodec.ofLong(), Codec.ofNamedRecord(MethodHandles.lookup(), User::class.java))
        users.put(1L, User("Ada", null))
        println("${lookup(db, "door")?.let { String(it) }}, ${users.get(1L)?.name}, ${users.get(2L)?.name}")
    }
}
