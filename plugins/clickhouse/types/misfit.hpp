// The error for a value that its column would change.
#pragma once

#include <stdexcept>

namespace mqb::clickhouse {

// what() continues a sentence that begins with the value, as in "is out of range".
struct misfit : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// What happens to digits that a column cannot store.
enum class excess_digits { reject, drop };

inline void lose_precision(excess_digits policy) {
    if (policy == excess_digits::reject) throw misfit("would lose precision (round_columns or allow_precision_loss accepts that)");
}

}  // namespace mqb::clickhouse
