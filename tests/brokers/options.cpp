// NAME_options README: fails unless the page has the table of the options of the plugin, which it prints.
#include "config.hpp"

#include <mqb/sdk/option_docs.hpp>

#include <fstream>
#include <iostream>

int main(int count, char** words) {
    const std::string table = mqb::sdk::docs_table<MQB_CONFIG>();
    std::cout << table;
    std::string page;
    std::getline(std::ifstream(words[count - 1]), page, '\0');
    return page.find(table) == std::string::npos;
}
