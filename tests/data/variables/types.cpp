// types.cpp - members whose values a table of variables could get wrong. The
// comments with an arrow are its rows: tests/e2e/variables.sh.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

struct Peer {
    uint64_t next_index;
};
struct Role {
    virtual ~Role() = default;
    uint64_t term = 3;
};
struct Leader : Role {
    uint64_t sent = 8, acknowledged = 7;
};
struct Link {
    std::string name;
    int port;
};
enum class Vote : int8_t { Nobody = -1, First };

// clang-format off
struct Shown {
    std::optional<int> voted_for;             // => voted_for.has_value = false
    std::optional<int> leader;                // => leader.has_value = true
                                              // => leader.value = 1
    std::optional<std::optional<int>> both;   // => both.has_value = false
    std::optional<int> acks[2];               // => acks[].has_value = false true
                                              // => acks[].value = - 4
    std::vector<std::unique_ptr<Peer>> peers; // => peers[]->next_index = - 10 20
    std::unique_ptr<Role> role;               // => role->term = 3
    Role *raw;                                // => raw->term = 3
    Link *links;                              // => links[].name = "a" "b" "c"
                                              // => links[].port = 1 2 3
    Vote vote;                                // => vote = Nobody
} shown;
// clang-format on

extern "C" void probe()
{
    shown.voted_for = 2;
    shown.both = 5;
    asm volatile("" ::: "memory"); // keep the first stores
    shown.voted_for.reset();
    shown.both.reset();
    shown.leader = 1;
    shown.acks[1] = 4;
    shown.peers.resize(3);
    shown.peers[1] = std::make_unique<Peer>(Peer{10});
    shown.peers[2] = std::make_unique<Peer>(Peer{20});
    shown.role = std::make_unique<Leader>();
    shown.raw = new Leader;
    shown.links = new Link[3]{{"a", 1}, {"b", 2}, {"c", 3}};
    shown.vote = Vote::Nobody;
}
