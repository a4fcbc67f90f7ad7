// Stage: what one case works with: the plugin, a subject, a fresh place, the instances it made.
#pragma once
#include "feeder.hpp"

namespace mqb::conformance {

class stage {
public:
    // `process` counts the earlier processes of the case, which have had the same place.
    stage(const library&, const subject&, place, unsigned process = 0);
    // Closes what is left in reverse order, and looks for rules broken afterwards. The case may then make new instances.
    void finish();

    const library& lib;
    const subject& about;
    const place where;
    const quirks& q() const { return about.q; }
    unsigned process() const { return process_; }
    const mqb_plugin* plugin();
    const mqb_factory* factory();

    bool has_consumer() const { return (about.sides & MQB_SIDE_CONSUMER) != 0; }
    bool has_publisher() const { return (about.sides & MQB_SIDE_PUBLISHER) != 0; }
    bool round_trips() const { return has_consumer() && has_publisher() && q().round_trip; }

    recipe recipe_for(std::uint32_t side, bool drain = false);
    // Asks later instances of this side for `flag`. False: the side does not promise it.
    bool request_role(std::uint32_t side, std::uint32_t flag);
    // With the quirk consumer_listens: opens a consumer unless one is open. It is closed when the case makes its own.
    void listen_for_publisher();
    consumer& make_consumer();
    // With `asks_for_order`, an endpoint that offers ORDERED_RETRY on request is asked for it.
    publisher& make_publisher(bool asks_for_order = false);
    consumer& open_consumer();
    publisher& open_publisher();

    // A connected consumer whose source holds n messages. The payloads put there are in `fed`; empty when the source feeds itself.
    consumer& source_with(std::uint32_t n);
    // Puts n more messages there, if the kit can.
    void feed(std::uint32_t n);
    // beside: does not wait until they are sent.
    void feed(const std::vector<letter>&, bool beside = false);
    bool can_feed() const { return round_trips() || (about.prepare && !about.prepare->file.empty()); }
    std::vector<std::string> fed;
    letter next_letter();
    std::string common_metadata() const;  // that every letter has
    // Frees the publisher through which the kit feeds the source; where its sends wait for the consumer, when they have been settled.
    void expect_refusals();
    void close_feeder();
    // Fails the case if a send in the background has failed.
    void check_feeder();

    // How conformance.json says that this is provoked; skips with the line to write when it does not.
    const provocation& how_to(const std::string& what) const;
    // Provokes it at a connected instance.
    template <class Instance>
    void provoke(Instance& at, const std::string& what) {
        const provocation& how = how_to(what);
        operation& op = at.start_control(how.control, where.fill(how.json));
        op.answer(q().patience);
        if (op.status() != MQB_OK) skip("control \"" + how.control + "\", configured to provoke the " + what + ", returned " + op.why());
    }

    // Whether the case used both sides of the endpoint, and no consumer received any message.
    bool nothing_arrived() const;

    // The next consumer of the same configuration, after the first one was freed.
    consumer& reopen(consumer& first);

    // Fails unless the payloads of these batches are exactly what was fed, each once. A gap is "lost", a repetition "twice".
    void require_exactly_fed(const std::vector<batch>&, const rule&);

private:
    void prepare_once();
    void write_prepared(std::uint32_t n);
    std::vector<std::unique_ptr<consumer>> consumers_;
    consumer* listener_ = nullptr;  // from listen_for_publisher
    std::vector<std::unique_ptr<publisher>> publishers_;
    publisher* feeder_ = nullptr;
    std::unique_ptr<feeder> beside_;                         // for sends that wait for the consumer
    std::map<std::uint32_t, std::uint32_t> required_flags_;  // by side
    unsigned process_;
    std::uint64_t number_;
    bool prepared_;
};

std::vector<std::string> payloads_of(const std::vector<batch>&);

}  // namespace mqb::conformance
